package io.barnabas.broker;

import java.util.List;

import io.barnabas.broker.partition.Partitions;
import io.barnabas.broker.registry.log.AppendSchemaLogHandler;
import io.barnabas.broker.registry.log.ReadSchemaLogHandler;
import io.barnabas.broker.request.Handler;

/** Serves {@code _schemas-0} to the registries. Every broker has this part, because any may lead the partition. */
record SchemaLogPart(ReadSchemaLogHandler reads, AppendSchemaLogHandler appends) implements BrokerPart {
    SchemaLogPart(BrokerEnvironment environment, Partitions partitions) {
        this(
                new ReadSchemaLogHandler(partitions, environment.readThreads(), environment.timer()),
                new AppendSchemaLogHandler(partitions, environment.timer()));
    }

    @Override
    public List<Handler<?>> handlers(HandlerContext shared) {
        return List.of(reads, appends);
    }
}
