/** Finds the ACL that decides whether a principal may do something. Nodes and tools use the same rules. */
package io.barnabas.broker.client.acl;
