/** The part of the extension that the broker's class loader loads, and that may use the broker. It is no API. */
package io.barnabas.junit.inside;
