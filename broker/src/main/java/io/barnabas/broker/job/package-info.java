/** What the I/O threads and the workers of partitions know of each other. */
package io.barnabas.broker.job;
