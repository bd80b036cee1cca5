/** Connects the share groups of the group coordinator with the share coordinator and the leaders of partitions. */
package io.barnabas.broker.share.groups;
