/** ShareFetch and ShareAcknowledge, which members of share groups send to the leaders of partitions. */
package io.barnabas.broker.handler.share;
