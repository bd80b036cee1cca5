/** Writes the records that a share group has given up to its dead-letter topic. */
package io.barnabas.broker.share.letters;
