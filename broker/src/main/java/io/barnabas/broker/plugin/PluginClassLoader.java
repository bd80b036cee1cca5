package io.barnabas.broker.plugin;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** Sees the JDK and the user's jars, so that no library of Barnabas clashes with one of a plugin. */
final class PluginClassLoader extends URLClassLoader {
    /** A folder may have a folder for each plugin, with a folder "lib" in it. */
    private static final int DEPTH = 3;

    static {
        registerAsParallelCapable();
    }

    /** @param classPath as for {@code java -cp}, which skips entries that do not exist */
    PluginClassLoader(List<String> pluginPath, String classPath) {
        super("plugins", new URL[0], ClassLoader.getPlatformClassLoader());
        try {
            for (var entry : pluginPath) {
                var path = Path.of(entry);
                if (!Files.exists(path)) {
                    throw new PluginException(
                            PluginLoader.KEY + " names " + path.toAbsolutePath() + ", which does not exist.");
                }
                addURL(path.toUri().toURL());
                addJars(path, DEPTH);
            }
            for (var entry : classPath.split(File.pathSeparator, -1)) {
                if (entry.endsWith("*")) {
                    addJars(Path.of(entry.substring(0, entry.length() - 1)), 1);
                } else if (!entry.isBlank()) {
                    addURL(Path.of(entry).toUri().toURL());
                }
            }
        } catch (IOException | UncheckedIOException e) {
            throw PluginException.of("Listing the jars of plugins", e);
        }
    }

    private void addJars(Path folder, int depth) throws IOException {
        if (!Files.isDirectory(folder)) {
            return;
        }
        try (var files = Files.walk(folder, depth, FileVisitOption.FOLLOW_LINKS)) {
            for (var jar : files.filter(
                            file -> file.toString().toLowerCase(Locale.ROOT).endsWith(".jar"))
                    .sorted()
                    .toList()) {
                addURL(jar.toUri().toURL());
            }
        }
    }

    /** SLF4J is shared, so that what a plugin logs is in the broker's log. Its extensions are the user's. */
    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        var ours = PluginClassLoader.class.getClassLoader();
        return name.startsWith("org.slf4j.") && ours.getResource(name.replace('.', '/') + ".class") != null
                ? ours.loadClass(name)
                : super.loadClass(name, resolve);
    }
}
