/** Compares the permissions of the two clusters of a migration, and copies ACLs so that nobody gains any. */
package io.barnabas.broker.tool.mirror.access;
