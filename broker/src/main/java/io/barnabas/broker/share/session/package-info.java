/** Share sessions: the partitions from which one member of a share group fetches on this broker. */
package io.barnabas.broker.share.session;
