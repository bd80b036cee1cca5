package io.barnabas.broker.objectstore;

import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Optional;

import io.barnabas.broker.config.ConfigException;
import io.barnabas.storage.remote.ObjectStore;

/**
 * Loads the package {@code s3} and the AWS SDK. The distribution keeps the SDK's jars in a folder beside the broker's
 * jar, because every start would open them if they were on the class path, and keep their tables in the heap.
 */
final class S3Library {
    private static final String PACKAGE = S3Library.class.getPackageName() + ".s3.";
    private static final String PART_OF_SDK = "software/amazon/awssdk/services/s3/S3Client.class";
    private static final String FOLDER = "s3";

    private static ClassLoader loader;

    private S3Library() {}

    /** Loads no class of the SDK. */
    static void requirePresent() {
        var unused = loader();
    }

    static ObjectStore open(S3Settings settings) {
        try {
            return loader().loadClass(PACKAGE + "S3ObjectStore")
                    .asSubclass(ObjectStore.class)
                    .getConstructor(S3Settings.class)
                    .newInstance(settings);
        } catch (ReflectiveOperationException | LinkageError e) {
            throw new ConfigException(
                    "The AWS SDK in libs/" + FOLDER + " cannot be loaded (" + e + "). Unpack the distribution again.");
        }
    }

    private static synchronized ClassLoader loader() {
        if (loader == null) {
            var ours = S3Library.class.getClassLoader();
            loader = besideOurJar(ours)
                    .or(() -> Optional.of(ours))
                    .filter(found -> found.getResource(PART_OF_SDK) != null)
                    .orElseThrow(() -> new ConfigException(StoreKeys.URL + " names a bucket, but this broker lacks"
                            + " the AWS SDK. The distribution has it in libs/" + FOLDER + ". A broker that is embedded"
                            + " in a test has none, and takes only file:DIRECTORY."));
        }
        return loader;
    }

    private static Optional<ClassLoader> besideOurJar(ClassLoader parent) {
        var source = S3Library.class.getProtectionDomain().getCodeSource();
        var ourJar = source == null ? null : source.getLocation();
        if (ourJar == null || !ourJar.getProtocol().equals("file")) {
            return Optional.empty();
        }
        try {
            var folder = Path.of(ourJar.toURI()).resolveSibling(FOLDER);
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
            return Optional.of(new SdkLoader(jars.toArray(URL[]::new), parent));
        } catch (IOException | URISyntaxException e) {
            throw new ConfigException("The AWS SDK in libs/" + FOLDER + " cannot be read: " + e);
        }
    }

    /** Defines our classes that use the SDK itself, because they would not see it from the parent. */
    private static final class SdkLoader extends URLClassLoader {
        static {
            registerAsParallelCapable();
        }

        SdkLoader(URL[] jars, ClassLoader parent) {
            super(FOLDER, jars, parent);
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith(PACKAGE)) {
                return super.loadClass(name, resolve);
            }
            synchronized (getClassLoadingLock(name)) {
                var loaded = findLoadedClass(name);
                return loaded != null ? loaded : findClass(name);
            }
        }
    }
}
