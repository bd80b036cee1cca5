package io.barnabas.broker.controlplane.publisher;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.MirroredTopic;
import io.barnabas.protocol.mirror.MirrorTopicState;

/** Tells the log what happens to the mirror of another cluster. Topics with the same news share one line. */
final class MirrorLines {
    private MirrorLines() {}

    static List<String> lines(MetadataChange change) {
        var before = change.before().mirror();
        var after = change.after().mirror();
        var lines = new ArrayList<String>();
        if (!before.exists()) {
            after.source()
                    .ifPresent(source -> lines.add(
                            "The mirror of cluster " + source.clusterId() + " at " + source.servers() + " begins"));
        }
        var topicsByNews = new LinkedHashMap<String, List<String>>();
        for (var topic : after.topics()) {
            for (var news : news(before.topic(topic.name()), topic)) {
                topicsByNews.computeIfAbsent(news, first -> new ArrayList<>()).add(topic.name());
            }
        }
        topicsByNews.forEach((news, topics) -> lines.add("Topic " + ChangeLogger.named(topics) + ": " + news));
        if (!after.exists()) {
            before.source()
                    .ifPresent(source -> lines.add("The mirror of cluster " + source.clusterId() + " has ended"));
        }
        return lines;
    }

    /** One line for each topic that has stopped, because each has its own reason. */
    static List<String> warnings(MetadataChange change) {
        var lines = new ArrayList<String>();
        for (var topic : change.after().mirror().topics()) {
            if (topic.state() == MirrorTopicState.STOPPED
                    && hasNewState(change.before().mirror().topic(topic.name()), topic)) {
                lines.add("The copy of topic " + topic.name() + " has stopped: " + topic.reason());
            }
        }
        return lines;
    }

    private static boolean hasNewState(MirroredTopic known, MirroredTopic topic) {
        return known == null
                || known.state() != topic.state()
                || !known.topicId().equals(topic.topicId());
    }

    private static List<String> news(MirroredTopic known, MirroredTopic topic) {
        var news = new ArrayList<String>();
        if (hasNewState(known, topic)) {
            switch (topic.state()) {
                case COPYING -> news.add(known == null ? "the copy begins" : "the copy begins anew");
                case MOVED -> news.add(topic.forced() ? "moved here by force" : "moved here");
                case DETACHED -> news.add("detached from the source for a rehearsal");
                case CLOSED -> news.add("closed for the way back");
                case RETURNED -> news.add("returned to the source");
                case STOPPED -> {}
            }
        }
        if (known != null && known.fence() != topic.fence()) {
            news.add(
                    switch (topic.fence()) {
                        case SET -> "writes are being blocked at the source";
                        case LIFTING -> "the write block at the source is being lifted";
                        case NONE -> "the write block at the source is lifted";
                    });
        }
        return news;
    }
}
