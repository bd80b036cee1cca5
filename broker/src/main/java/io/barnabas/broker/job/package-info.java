/** What the I/O threads and the workers of partitions know of each other, and helpers for futures. */
package io.barnabas.broker.job;
