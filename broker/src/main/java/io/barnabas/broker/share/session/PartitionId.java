package io.barnabas.broker.share.session;

import io.barnabas.protocol.Uuid;

/** A partition as the requests of share groups name it. It need not exist. */
public record PartitionId(Uuid topicId, int index) {}
