package io.barnabas.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import org.commonmark.Extension;
import org.commonmark.ext.gfm.tables.TableBlock;
import org.commonmark.ext.gfm.tables.TableBody;
import org.commonmark.ext.gfm.tables.TableRow;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.ext.heading.anchor.IdGenerator;
import org.commonmark.node.Code;
import org.commonmark.node.Heading;
import org.commonmark.node.Image;
import org.commonmark.node.Link;
import org.commonmark.node.Node;
import org.commonmark.node.Text;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.html.HtmlRenderer;

/** A step of the build: {@code ManualRenderer DOCS TEMPLATE FOLDER} renders the manual as the pages of the web UI. */
public final class ManualRenderer {
    private static final List<Extension> EXTENSIONS = List.of(TablesExtension.create());

    /** A config key, a kind of finding, a metric or the like. */
    private static final Pattern NAME = Pattern.compile("[\\w.-]+");

    private final Node page;
    private final Map<Node, String> anchors = new HashMap<>();

    private ManualRenderer(String markdown) {
        page = Parser.builder().extensions(EXTENSIONS).build().parse(markdown);
    }

    public static void main(String[] arguments) throws IOException {
        var docs = Path.of(arguments[0]).normalize();
        var template = Files.readString(Path.of(arguments[1]));
        var folder = Files.createDirectories(Path.of(arguments[2]));
        // A page that was deleted must not stay in the jar.
        for (var stale : filesIn(folder)) {
            Files.delete(stale);
        }
        for (var file : filesIn(docs)) {
            var name = docs.relativize(file);
            var target = folder.resolve(name);
            if (name.startsWith("internals")) {
                continue;
            }
            if (name.toString().endsWith(".md")) {
                Files.createDirectories(target.getParent());
                var page = new ManualRenderer(Files.readString(file));
                page.dropWhatIsNotServed(docs, file);
                Files.writeString(Path.of(target.toString().replaceFirst("md$", "html")), page.render(template));
            } else if (name.toString().matches(".*\\.(svg|yml)")) {
                Files.createDirectories(target.getParent());
                Files.copy(file, target);
            }
        }
    }

    private static List<Path> filesIn(Path folder) throws IOException {
        try (var files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile)
                    .sorted(Comparator.naturalOrder())
                    .toList();
        }
    }

    /** The screenshots show the UI that the reader has open, and would double the size. Other files are not in the jar. */
    private void dropWhatIsNotServed(Path docs, Path file) {
        for (var image : all(page, Image.class)) {
            if (!image.getDestination().endsWith(".svg")) {
                image.unlink();
            }
        }
        for (var link : all(page, Link.class)) {
            var target = link.getDestination();
            if (target.startsWith("../")
                    && !file.resolveSibling(target).normalize().startsWith(docs)) {
                while (link.getFirstChild() != null) {
                    link.insertBefore(link.getFirstChild());
                }
                link.unlink();
            }
        }
    }

    private String render(String template) {
        var headings = all(page, Heading.class);
        var ids = IdGenerator.builder().build();
        headings.forEach(heading -> anchors.put(heading, ids.generateId(text(heading))));
        all(page, TableRow.class).forEach(this::anchor);
        var html = HtmlRenderer.builder()
                .extensions(EXTENSIONS)
                .attributeProviderFactory(context -> this::addAttributes)
                .build();
        var contents = headings.stream()
                .filter(heading -> heading.getLevel() == 2)
                .map(heading ->
                        "<a href=\"#" + anchors.get(heading) + "\">" + html.render(new Text(text(heading))) + "</a>\n")
                .collect(Collectors.joining());
        return template.replace("{{title}}", html.render(new Text(text(headings.get(0)))))
                .replace("{{contents}}", contents)
                .replace("{{text}}", html.render(page));
    }

    /** Lets the search and the findings lead to the row of a name. */
    private void anchor(TableRow row) {
        var first = row.getFirstChild().getFirstChild();
        if (first != null && row.getParent() instanceof TableBody) {
            var name = text(first);
            boolean isName = NAME.matcher(name).matches() && (first instanceof Code || name.contains("."));
            if (isName && !anchors.containsValue("row-" + name)) {
                anchors.put(row, "row-" + name);
            }
        }
    }

    private void addAttributes(Node node, String tag, Map<String, String> attributes) {
        if (anchors.containsKey(node)) {
            attributes.put("id", anchors.get(node));
        }
        // These scroll sideways, which must work with the keyboard.
        if (tag.equals("pre") || node instanceof TableBlock) {
            attributes.put("tabindex", "0");
        }
    }

    private static String text(Node node) {
        return all(node, Node.class).stream()
                .map(part -> part instanceof Text text
                        ? text.getLiteral()
                        : part instanceof Code code ? code.getLiteral() : "")
                .collect(Collectors.joining());
    }

    /** The nodes of a type in a tree, in the order of the text. */
    private static <T extends Node> List<T> all(Node root, Class<T> type) {
        var found = new ArrayList<T>();
        if (type.isInstance(root)) {
            found.add(type.cast(root));
        }
        for (var child = root.getFirstChild(); child != null; child = child.getNext()) {
            found.addAll(all(child, type));
        }
        return found;
    }
}
