package io.barnabas.broker.config;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;

import io.barnabas.storage.file.FileFailure;

/** Reads a server.properties as Kafka does, without checking its keys and values. */
public final class ConfigFile {
    private ConfigFile() {}

    /**
     * Returns the keys of a file with their values.
     *
     * @throws ConfigException if the file cannot be read
     */
    public static Map<String, String> read(Path file) {
        var properties = new Properties();
        try (var in = Files.newBufferedReader(file, StandardCharsets.ISO_8859_1)) {
            properties.load(in);
        } catch (NoSuchFileException e) {
            throw new ConfigException("The configuration file " + file + " does not exist.");
        } catch (IOException e) {
            throw new ConfigException(
                    "The configuration file " + file + " cannot be read. " + FileFailure.explain(e, file) + ".");
        } catch (IllegalArgumentException e) {
            throw new ConfigException("The configuration file " + file + " cannot be read: " + e.getMessage());
        }
        var values = new HashMap<String, String>();
        properties.stringPropertyNames().forEach(name -> values.put(name, properties.getProperty(name)));
        return values;
    }
}
