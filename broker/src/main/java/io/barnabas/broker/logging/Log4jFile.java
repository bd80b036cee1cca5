package io.barnabas.broker.logging;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

import io.barnabas.broker.text.TextReader;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * What a configuration file of log4j 1 or 2 says. Its variables are not replaced yet.
 *
 * @param levels by logger name. Names of appenders may follow a level, after a comma
 * @param others the names of all other settings
 */
record Log4jFile(Map<String, String> levels, Map<String, String> variables, Set<String> appenders, Set<String> others) {
    static final int MAX_BYTES = 1 << 20;

    /** These concern only log4j itself. */
    private static final Set<String> INTERNAL =
            Set.of("name", "status", "dest", "packages", "strict", "schema", "xmlns", "debug", "shutdownhook");

    private static final Pattern LOGGER_OF_VERSION_1 =
            Pattern.compile("log4j\\.(?:root(?:Logger|Category)|(?:logger|category)\\.(.+))");
    private static final Pattern LOGGER_OF_VERSION_2 = Pattern.compile("(rootLogger|logger\\.[^.]+)(?:\\.(.+))?");
    private static final Pattern APPENDER = Pattern.compile("(?:log4j\\.)?appender\\.([^.]+).*");

    /** As in log4j, the end of the name tells the format. */
    static Log4jFile read(Path path) throws IOException {
        String text;
        try (var in = Files.newInputStream(path)) {
            text = TextReader.read(in, MAX_BYTES, UTF_8);
        }
        var file = new Log4jFile(new LinkedHashMap<>(), new HashMap<>(), new TreeSet<>(), new TreeSet<>());
        var name = path.toString().toLowerCase(Locale.ROOT);
        switch (name.substring(name.lastIndexOf('.') + 1)) {
            case "yaml", "yml" -> file.addElements(Log4jYaml.parse(text));
            case "json", "jsn" -> file.addElements(Log4jJson.parse(text));
            case "xml" -> file.addElements(Log4jXml.parse(text));
            default -> file.addProperties(text);
        }
        if (file.levels.isEmpty()) {
            throw new IOException("it sets no level");
        }
        return file;
    }

    private void addElements(List<Log4jElement> elements) {
        for (var element : elements) {
            switch (element.kind()) {
                case "configuration", "properties", "loggers" -> addElements(element.children());
                case "property" ->
                    variables.put(
                            element.value("name").orElse(""),
                            element.value("value").orElse(element.text()));
                case "root", "asyncroot" -> addLogger(Logging.ROOT, element);
                case "logger", "asynclogger", "category" ->
                    element.value("name")
                            .ifPresentOrElse(
                                    name -> addLogger(name, element), () -> others.add("a logger without a name"));
                case "appenders" -> element.children().forEach(this::addAppender);
                case "appender" -> addAppender(element);
                default -> addOther(element.name());
            }
        }
    }

    private void addAppender(Log4jElement appender) {
        appenders.add(appender.value("name").orElse(appender.name()));
    }

    private void addLogger(String name, Log4jElement logger) {
        for (var child : logger.children()) {
            addOfLogger(name, child.name(), child.value("value").orElse(child.text()));
        }
    }

    private void addOfLogger(String logger, String key, String value) {
        switch (key.toLowerCase(Locale.ROOT)) {
            case "level", "priority", "levelandrefs" -> levels.put(logger, value);
            case "type", "appenderref", "appenderrefs", "appender-ref" -> {}
            default -> addOther(key);
        }
    }

    private void addOther(String name) {
        if (!INTERNAL.contains(name.toLowerCase(Locale.ROOT))) {
            others.add(name);
        }
    }

    private void addProperties(String text) throws IOException {
        var properties = new Properties();
        properties.load(new StringReader(text));
        for (var key : new TreeSet<>(properties.stringPropertyNames())) {
            var value = properties.getProperty(key).strip();
            var ofVersion1 = LOGGER_OF_VERSION_1.matcher(key);
            var ofVersion2 = LOGGER_OF_VERSION_2.matcher(key);
            var appender = APPENDER.matcher(key);
            if (ofVersion1.matches()) {
                levels.put(ofVersion1.group(1) == null ? Logging.ROOT : ofVersion1.group(1), value);
            } else if (ofVersion2.matches()) {
                var name =
                        key.startsWith("root") ? Logging.ROOT : properties.getProperty(ofVersion2.group(1) + ".name");
                if (name == null) {
                    others.add(key + ", because " + ofVersion2.group(1) + ".name is missing");
                } else {
                    addOfLogger(name, ofVersion2.group(2) == null ? "level" : firstWord(ofVersion2.group(2)), value);
                }
            } else if (appender.matches()) {
                appenders.add(properties
                        .getProperty("appender." + appender.group(1) + ".name", appender.group(1))
                        .strip());
            } else if (key.startsWith("property.")) {
                variables.put(key.substring("property.".length()), value);
            } else if (text.contains("${" + key + "}")) {
                variables.put(key, value);
            } else if (!key.equals("appenders") && !key.equals("loggers")) {
                addOther(firstWord(key.replaceFirst("^log4j\\.", "")));
            }
        }
    }

    private static String firstWord(String key) {
        return key.split("\\.", 2)[0];
    }
}
