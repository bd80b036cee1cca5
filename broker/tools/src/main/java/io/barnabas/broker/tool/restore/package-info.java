/** Takes stray logs back as topics: {@code barnabas topic strays} and {@code topic restore}. See decision 14 of storage. */
package io.barnabas.broker.tool.restore;
