package io.barnabas.broker.client;

import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Optional;

/**
 * Jars that the distribution keeps in a folder beside our own. Every start would open them if they were on the class
 * path, and keep their tables in the heap.
 *
 * @param owner a class in the jar that has the package
 * @param usingPackage our only package that uses these jars, with a dot at its end
 */
public record LibraryFolder(String name, Class<?> owner, String usingPackage) {
    /**
     * Returns a new loader for the package. Without the folder, the jars may be on the class path, as in a test.
     *
     * @param resource empty is returned unless the jars have it
     */
    public Optional<ClassLoader> open(String resource) throws IOException {
        return besideOurJar()
                .or(() -> Optional.of(owner.getClassLoader()))
                .filter(found -> found.getResource(resource) != null);
    }

    private Optional<ClassLoader> besideOurJar() throws IOException {
        var source = owner.getProtectionDomain().getCodeSource();
        var ourJar = source == null ? null : source.getLocation();
        if (ourJar == null || !ourJar.getProtocol().equals("file")) {
            return Optional.empty();
        }
        Path folder;
        try {
            folder = Path.of(ourJar.toURI()).resolveSibling(name);
        } catch (URISyntaxException e) {
            throw new IOException(e);
        }
        if (!Files.isDirectory(folder)) {
            return Optional.empty();
        }
        var jars = new ArrayList<URL>();
        try (var files = Files.newDirectoryStream(folder, "*.jar")) {
            for (var jar : files) {
                jars.add(jar.toUri().toURL());
            }
        }
        jars.add(ourJar);
        return Optional.of(new LibraryLoader(this, jars.toArray(URL[]::new)));
    }

    /** Defines our classes that use the jars itself, because they would not see them from the parent. */
    private static final class LibraryLoader extends URLClassLoader {
        static {
            registerAsParallelCapable();
        }

        private final String usingPackage;

        LibraryLoader(LibraryFolder folder, URL[] jars) {
            super(folder.name, jars, folder.owner.getClassLoader());
            usingPackage = folder.usingPackage;
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith(usingPackage)) {
                return super.loadClass(name, resolve);
            }
            synchronized (getClassLoadingLock(name)) {
                var loaded = findLoadedClass(name);
                return loaded != null ? loaded : findClass(name);
            }
        }
    }
}
