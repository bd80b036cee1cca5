package io.barnabas.broker.config;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;

import io.barnabas.broker.text.TextReader;
import io.barnabas.storage.file.FileFailure;

/** Reads a server.properties as Kafka does, without checking its keys and values. */
public final class ConfigFile {

    private static final Pattern DIRECTORY_KEY = Pattern.compile("\\h*(log\\.dirs?|metadata\\.log\\.dir)[\\s=:]");

    private ConfigFile() {}

    /**
     * Returns the keys of a file with their values.
     *
     * @throws ConfigException if the file cannot be read
     */
    public static Map<String, String> read(Path file) {
        var properties = new Properties();
        try {
            properties.load(new StringReader(withoutMark(Files.readString(file, StandardCharsets.ISO_8859_1), file)));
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

    /** Kafka and earlier releases ignore the key behind the mark, so their data is not where such a key says. */
    private static String withoutMark(String text, Path file) {
        var rest = TextReader.withoutMark(text, StandardCharsets.ISO_8859_1);
        var key = DIRECTORY_KEY.matcher(rest);
        if (rest.length() < text.length() && key.lookingAt()) {
            throw new ConfigException(
                    "The configuration file " + file + " has a byte order mark in front of " + key.group(1)
                            + ", so brokers have ignored this line until now. Check where your data is, and remove the mark or the line.");
        }
        return rest;
    }
}
