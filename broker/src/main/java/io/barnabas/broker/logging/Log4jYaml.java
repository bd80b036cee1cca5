package io.barnabas.broker.logging;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.resolver.Resolver;

/** Reads YAML as nodes, so that no tag creates an object, and the level OFF does not become a boolean. */
final class Log4jYaml {
    /** Aliases can multiply the nodes of a small file. */
    private static final int MAX_NODES = 100_000;

    private int nodes;

    private Log4jYaml() {}

    static List<Log4jElement> parse(String text) throws IOException {
        var options = new LoaderOptions();
        try {
            var composer = new Composer(new ParserImpl(new StreamReader(text), options), new Resolver(), options);
            return composer.checkNode() ? new Log4jYaml().children(composer.getNode(), 0) : List.of();
        } catch (MarkedYAMLException e) {
            // Its message quotes the file, where an appender may have a password.
            var mark = e.getProblemMark();
            throw new IOException("it is no valid YAML" + (mark == null ? "" : " in line " + (mark.getLine() + 1)), e);
        } catch (YAMLException e) {
            throw new IOException("it is no valid YAML: " + e.getMessage(), e);
        }
    }

    private List<Log4jElement> children(Node node, int depth) throws IOException {
        var children = new ArrayList<Log4jElement>();
        if (node instanceof MappingNode mapping) {
            for (var entry : mapping.getValue()) {
                add(text(entry.getKeyNode()), entry.getValueNode(), depth + 1, children);
            }
        }
        return children;
    }

    private void add(String name, Node node, int depth, List<Log4jElement> to) throws IOException {
        if (depth > Log4jElement.MAX_DEPTH || ++nodes > MAX_NODES) {
            throw new IOException(
                    "it has more than " + MAX_NODES + " nodes, or a depth above " + Log4jElement.MAX_DEPTH);
        }
        if (node instanceof SequenceNode list) {
            for (var item : list.getValue()) {
                add(name, item, depth + 1, to);
            }
        } else {
            to.add(new Log4jElement(name, text(node), children(node, depth)));
        }
    }

    private static String text(Node node) {
        return node instanceof ScalarNode scalar ? scalar.getValue() : "";
    }
}
