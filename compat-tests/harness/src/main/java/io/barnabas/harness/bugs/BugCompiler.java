package io.barnabas.harness.bugs;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

import com.sun.source.tree.MethodTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Compiles the sources of a deliberate bug, with a call of {@link PatchedMethod} in each method that it changes. */
final class BugCompiler {
    private static final String MARK = PatchedMethod.class.getName() + ".runs();";

    private final JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
    private final StandardJavaFileManager files = javac.getStandardFileManager(null, null, UTF_8);
    private final Path root;

    /**
     * The classes with a bug.
     *
     * @param hasMarks false if only fields have changed
     */
    record Compiled(Path classes, boolean hasMarks) {}

    private record Method(String text, int markPosition) {}

    BugCompiler(Path root) {
        this.root = root;
    }

    synchronized Compiled compile(DeliberateBug bug, Path folder) throws IOException {
        var copy = Files.createDirectories(folder.resolve("sources"));
        var classes = Files.createDirectories(folder.resolve("classes"));
        bug.applyToCopy(root, copy);
        boolean hasMarks = false;
        for (var source : bug.sources()) {
            hasMarks |= markChangedMethods(root.resolve(source), copy.resolve(source));
        }
        var classPath = new TestModule(root.resolve("broker/tools")).classPath();
        var options = List.of("-g", "-parameters", "-proc:none", "-d", classes.toString(), "-cp", classPath);
        var sources = files.getJavaFileObjectsFromPaths(
                bug.sources().stream().map(copy::resolve).toList());
        var messages = new StringWriter();
        if (!javac.getTask(messages, files, null, options, null, sources).call()) {
            throw new IOException(bug.name() + " does not compile:\n" + messages);
        }
        return new Compiled(classes, hasMarks);
    }

    private boolean markChangedMethods(Path original, Path patched) throws IOException {
        var unchanged = methods(original).stream().map(Method::text).collect(Collectors.toSet());
        var positions = methods(patched).stream()
                .filter(method -> !unchanged.contains(method.text))
                .map(Method::markPosition)
                .sorted(Comparator.reverseOrder())
                .toList();
        var text = new StringBuilder(Files.readString(patched));
        positions.forEach(position -> text.insert((int) position, MARK));
        Files.writeString(patched, text);
        return !positions.isEmpty();
    }

    private List<Method> methods(Path source) throws IOException {
        var task = (JavacTask) javac.getTask(null, files, null, null, null, files.getJavaFileObjects(source));
        var unit = task.parse().iterator().next();
        var positions = Trees.instance(task).getSourcePositions();
        var found = new ArrayList<Method>();
        new TreeScanner<Void, Void>() {
            @Override
            public Void visitMethod(MethodTree method, Void unused) {
                var body = method.getBody();
                if (body != null) {
                    // A call of another constructor must stay the first statement.
                    long position = body.getStatements().stream()
                            .filter(statement -> statement.toString().matches("(?s)(this|super)\\(.*"))
                            .mapToLong(statement -> positions.getEndPosition(unit, statement))
                            .findFirst()
                            .orElse(positions.getStartPosition(unit, body) + 1);
                    found.add(new Method(method.toString(), (int) position));
                }
                return super.visitMethod(method, null);
            }
        }.scan(unit, null);
        return found;
    }
}
