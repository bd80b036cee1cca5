/** Decides by ACLs what a principal may do. */
package io.barnabas.broker.security.acl;
