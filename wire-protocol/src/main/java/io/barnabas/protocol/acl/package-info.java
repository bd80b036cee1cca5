/** ACLs, and the search for the one that decides a request. The metadata, the nodes and the tools share them. */
package io.barnabas.protocol.acl;
