/** Reads and changes who may do what in a cluster: its ACLs, users and quotas. */
package io.barnabas.broker.client.access;
