/**
 * Copies the records of another cluster into the partitions that this broker leads. {@link
 * io.barnabas.broker.mirror.MirrorManager} is the entrance. See decisions/0031.
 */
package io.barnabas.broker.mirror;
