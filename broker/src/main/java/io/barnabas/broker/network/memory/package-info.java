/** Limits the memory that requests hold while they are read and handled. */
package io.barnabas.broker.network.memory;
