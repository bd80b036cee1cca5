/** The records of a log in an object store: their format, their upload, and the cache from which they are read. */
package io.barnabas.storage.remote;
