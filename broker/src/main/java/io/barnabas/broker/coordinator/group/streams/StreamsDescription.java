package io.barnabas.broker.coordinator.group.streams;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.coordinator.group.streams.tasks.StickyAssignor;
import io.barnabas.broker.coordinator.group.streams.tasks.StreamsTask;
import io.barnabas.broker.coordinator.group.streams.tasks.TaskRole;
import io.barnabas.broker.coordinator.group.streams.topology.StreamsTopology;
import io.barnabas.protocol.coordinator.StreamsGroupTopologyValue;
import io.barnabas.protocol.message.StreamsGroupDescribeResponse;
import io.barnabas.protocol.message.StreamsGroupDescribeResponse.Assignment;
import io.barnabas.protocol.message.StreamsGroupDescribeResponse.DescribedGroup;
import io.barnabas.protocol.message.StreamsGroupDescribeResponse.Endpoint;
import io.barnabas.protocol.message.StreamsGroupDescribeResponse.KeyValue;
import io.barnabas.protocol.message.StreamsGroupDescribeResponse.Member;
import io.barnabas.protocol.message.StreamsGroupDescribeResponse.Subtopology;
import io.barnabas.protocol.message.StreamsGroupDescribeResponse.TaskIds;
import io.barnabas.protocol.message.StreamsGroupDescribeResponse.TaskOffset;
import io.barnabas.protocol.message.StreamsGroupDescribeResponse.TopicInfo;

/** Describes a streams group for StreamsGroupDescribe. Stateless. */
final class StreamsDescription {
    private StreamsDescription() {}

    static DescribedGroup of(StreamsGroup group) {
        var described = new DescribedGroup()
                .groupId(group.id())
                .groupState(group.stateText())
                .groupEpoch(group.generation())
                .assignmentEpoch(group.targetEpoch())
                .assignorName(StickyAssignor.NAME);
        if (group.topology() != null) {
            var layout = group.memory().layout;
            described.topology(topology(group.topology(), layout == null ? Map.of() : layout.partitionCounts()));
        }
        group.members().forEach(member -> described.members().add(member(member, group.target(member.id()))));
        return described;
    }

    private static StreamsGroupDescribeResponse.Topology topology(
            StreamsTopology topology, Map<String, Integer> counts) {
        return new StreamsGroupDescribeResponse.Topology()
                .epoch(topology.epoch())
                .subtopologies(topology.subtopologies().stream()
                        .map(one -> new Subtopology()
                                .subtopologyId(one.subtopologyId())
                                .sourceTopics(
                                        one.sourceTopics().stream().sorted().toList())
                                .repartitionSinkTopics(one.repartitionSinkTopics().stream()
                                        .sorted()
                                        .toList())
                                .stateChangelogTopics(topics(one.stateChangelogTopics(), counts))
                                .repartitionSourceTopics(topics(one.repartitionSourceTopics(), counts)))
                        .sorted(Comparator.comparing(Subtopology::subtopologyId))
                        .toList());
    }

    private static List<TopicInfo> topics(
            List<StreamsGroupTopologyValue.TopicInfo> topics, Map<String, Integer> counts) {
        return topics.stream()
                .map(topic -> new TopicInfo()
                        .name(topic.name())
                        .partitions(counts.getOrDefault(topic.name(), topic.partitions()))
                        .replicationFactor(topic.replicationFactor())
                        .topicConfigs(topic.topicConfigs().stream()
                                .map(config -> new KeyValue().key(config.key()).value(config.value()))
                                .toList()))
                .sorted(Comparator.comparing(TopicInfo::name))
                .toList();
    }

    private static Member member(StreamsMember member, Map<StreamsTask, TaskRole> target) {
        var profile = member.profile();
        var described = new Member()
                .memberId(member.id())
                .memberEpoch(member.progress().epoch())
                .instanceId(profile.instanceId())
                .rackId(profile.rackId())
                .clientId(profile.clientId())
                .clientHost(profile.clientHost())
                .topologyEpoch(profile.topologyEpoch())
                .processId(profile.processId())
                .taskOffsets(offsets(member.offsets()))
                .taskEndOffsets(offsets(member.endOffsets()))
                .assignment(assignment(member.progress().assigned()))
                .targetAssignment(assignment(target));
        if (profile.endpoint() != null) {
            described.userEndpoint(new Endpoint()
                    .host(profile.endpoint().host())
                    .port(profile.endpoint().port()));
        }
        profile.tags()
                .forEach((key, value) ->
                        described.clientTags().add(new KeyValue().key(key).value(value)));
        return described;
    }

    private static List<TaskOffset> offsets(Map<StreamsTask, Long> reported) {
        var offsets = new ArrayList<TaskOffset>();
        reported.forEach((task, offset) -> offsets.add(new TaskOffset()
                .subtopologyId(task.subtopology())
                .partition(task.partition())
                .offset(offset)));
        return offsets;
    }

    private static Assignment assignment(Map<StreamsTask, TaskRole> tasks) {
        return new Assignment()
                .activeTasks(ids(TaskRole.ACTIVE.in(tasks)))
                .standbyTasks(ids(TaskRole.STANDBY.in(tasks)))
                .warmupTasks(ids(TaskRole.WARMUP.in(tasks)));
    }

    private static List<TaskIds> ids(List<StreamsTask> tasks) {
        return StreamsTask.bySubtopology(
                tasks, (id, partitions) -> new TaskIds().subtopologyId(id).partitions(partitions));
    }
}
