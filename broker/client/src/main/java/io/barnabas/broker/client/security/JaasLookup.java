package io.barnabas.broker.client.security;

import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;

import io.barnabas.broker.text.TextReader;

/**
 * Finds the JAAS settings of a SASL mechanism where Kafka looks for them: in {@code sasl.jaas.config}, and else in the
 * JVM's file. The name of a login module only says for which mechanism the options are. No class is loaded from it.
 */
public final class JaasLookup {
    public static final String PLAIN_MODULE = "org.apache.kafka.common.security.plain.PlainLoginModule";
    public static final String SCRAM_MODULE = "org.apache.kafka.common.security.scram.ScramLoginModule";
    public static final String OAUTH_MODULE = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule";
    public static final String KERBEROS_MODULE = "com.sun.security.auth.module.Krb5LoginModule";

    private static final String KEY = "sasl.jaas.config";
    private static final String FILE_PROPERTY = "java.security.auth.login.config";
    private static final String ALLOWED_PROPERTY = "org.apache.kafka.allowed.login.modules";
    private static final String DISALLOWED_PROPERTY = "org.apache.kafka.disallowed.login.modules";
    private static final Set<String> MODULES = Set.of(PLAIN_MODULE, SCRAM_MODULE, OAUTH_MODULE, KERBEROS_MODULE);
    private static final Set<String> PASSWORD_MODULES = Set.of(PLAIN_MODULE, SCRAM_MODULE);
    private static final Pattern CLASS_NAME = Pattern.compile("[a-z][\\w.]*\\.[A-Z][\\w$]*|\\w*LoginModule");
    private static final Pattern LINE = Pattern.compile("Configuration Error:\\s+Line (\\d+):");

    private JaasLookup() {}

    /** The settings of a client for its {@code sasl.mechanism}. */
    public static JaasEntry ofClient(SecuritySettings settings) {
        var mechanism = settings.text("sasl.mechanism").orElse("GSSAPI");
        return settings.text(KEY)
                .map(text -> inline(settings.nameOf(KEY), text, mechanism))
                .or(() -> inFile(mechanism, "KafkaClient"))
                .orElseThrow(() -> missing(mechanism, KEY, "KafkaClient"));
    }

    /** The settings of a listener for one mechanism. They also say how the node logs in to other nodes. */
    public static JaasEntry ofServer(SecuritySettings listenerSettings, String listenerName, String mechanism) {
        return findOfServer(listenerSettings, listenerName, mechanism)
                .orElseThrow(() -> missing(
                        mechanism, listenerSettings.ofMechanism(mechanism).specificNameOf(KEY), "KafkaServer"));
    }

    /** Like {@link #ofServer}, for a mechanism that needs no options. Empty if there are no settings. */
    public static Optional<JaasEntry> findOfServer(
            SecuritySettings listenerSettings, String listenerName, String mechanism) {
        var settings = listenerSettings.ofMechanism(mechanism);
        return settings.specificText(KEY)
                .map(text -> inline(settings.specificNameOf(KEY), text, mechanism))
                .or(() -> inFile(mechanism, listenerName.toLowerCase(Locale.ROOT) + ".KafkaServer", "KafkaServer"));
    }

    private static SettingsException missing(String mechanism, String key, String section) {
        var file = System.getProperty(FILE_PROPERTY);
        return new SettingsException(mechanism + " needs JAAS settings. Set " + key + ", or add a section " + section
                + " to " + (file == null ? "a file that -D" + FILE_PROPERTY + " names" : file) + ".");
    }

    private static JaasEntry inline(String key, String text, String mechanism) {
        return choose(List.of(JaasSyntax.parse(key, text)), mechanism, key);
    }

    private static Optional<JaasEntry> inFile(String mechanism, String... sections) {
        var file = System.getProperty(FILE_PROPERTY);
        if (file == null) {
            return Optional.empty();
        }
        var configuration = read(file);
        for (var section : sections) {
            var entries = configuration.getAppConfigurationEntry(section);
            if (entries == null) {
                // The JDK takes a byte order mark for a letter of the first name.
                entries = configuration.getAppConfigurationEntry(TextReader.BYTE_ORDER_MARK + section);
            }
            if (entries != null) {
                var place = "The section " + section + " of " + file;
                return Optional.of(
                        choose(Stream.of(entries).map(JaasLookup::entryOf).toList(), mechanism, place));
            }
        }
        return Optional.empty();
    }

    /** The JDK reads the file for Kafka too. Its errors quote what they found, so only the line is passed on. */
    private static Configuration read(String file) {
        try {
            return Configuration.getInstance("JavaLoginConfig", null);
        } catch (NoSuchAlgorithmException | SecurityException e) {
            var problem = "cannot be read, or ends too early, or has a section twice, or a ${property} that is not set";
            for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                var line = LINE.matcher(String.valueOf(cause.getMessage()));
                if (line.lookingAt()) {
                    problem = "has an error in or before line " + line.group(1);
                }
            }
            throw new SettingsException("The JAAS file " + file + " " + problem + ".");
        }
    }

    private static JaasEntry entryOf(AppConfigurationEntry entry) {
        var options = new HashMap<String, String>();
        entry.getOptions().forEach((name, value) -> options.put(name, String.valueOf(value)));
        return new JaasEntry(entry.getLoginModuleName().trim(), options);
    }

    /** A section can have modules for several mechanisms. Of options with the same name, the first one counts. */
    private static JaasEntry choose(List<JaasEntry> entries, String mechanism, String place) {
        entries.forEach(entry -> check(entry.module(), place));
        var module = moduleOf(mechanism);
        var own =
                entries.stream().filter(entry -> entry.module().equals(module)).toList();
        // In Kafka, PLAIN and SCRAM also log in with each other's name and password.
        var related = entries.stream()
                .filter(entry -> PASSWORD_MODULES.contains(module) && PASSWORD_MODULES.contains(entry.module()))
                .toList();
        if (own.isEmpty() && related.isEmpty()) {
            throw new SettingsException(place + " must name the login module " + module + " for " + mechanism
                    + (mechanism.equals("GSSAPI")
                            ? ", which is Kafka's default mechanism. For another one, set sasl.mechanism in a client file, or sasl.enabled.mechanisms and sasl.mechanism.* on a node."
                            : "."));
        }
        var options = new HashMap<String, String>();
        own.forEach(entry -> entry.options().forEach(options::putIfAbsent));
        for (var name : List.of("username", "password")) {
            related.forEach(entry -> entry.option(name).ifPresent(value -> options.putIfAbsent(name, value)));
        }
        return new JaasEntry(module, options);
    }

    private static String moduleOf(String mechanism) {
        return switch (mechanism) {
            case "PLAIN" -> PLAIN_MODULE;
            case "SCRAM-SHA-256", "SCRAM-SHA-512" -> SCRAM_MODULE;
            case "OAUTHBEARER" -> OAUTH_MODULE;
            case "GSSAPI" -> KERBEROS_MODULE;
            default ->
                throw new SettingsException("The SASL mechanism " + mechanism
                        + " is not supported. Use PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER or GSSAPI.");
        };
    }

    private static void check(String module, String place) {
        if (!MODULES.contains(module)) {
            var named = CLASS_NAME.matcher(module).matches() ? "the login module " + module : "a login module";
            throw new SettingsException(place + " names " + named + ", which Barnabas cannot run. Use " + PLAIN_MODULE
                    + ", " + SCRAM_MODULE + ", " + OAUTH_MODULE + " or " + KERBEROS_MODULE + ".");
        }
        boolean hasAllowList = System.getProperty(ALLOWED_PROPERTY) != null;
        var property = hasAllowList ? ALLOWED_PROPERTY : DISALLOWED_PROPERTY;
        if (JvmLists.contains(property, module) != hasAllowList) {
            throw new SettingsException(place + " names " + module + ", which -D" + property + " does not allow.");
        }
    }
}
