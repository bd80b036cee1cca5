package io.barnabas.junit.bridge;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Who may use a cluster. Without users, it has no security.
 *
 * @param passwords by user
 * @param acls in the words of {@code barnabas acl}; without any, each user may do everything
 */
public record ClusterUsers(Map<String, String> passwords, List<String> acls) {
    public static final ClusterUsers NONE = new ClusterUsers(Map.of(), List.of());

    /** The super user. The nodes log in to each other as this user. */
    public static final String ADMIN = "barnabas-admin";

    private static final String ADMINS_PASSWORD = UUID.randomUUID().toString();

    public ClusterUsers {
        passwords = Map.copyOf(passwords);
        acls = List.copyOf(acls);
        passwords.forEach((user, password) -> {
            if (user.isEmpty() || password.isEmpty() || user.equals(ADMIN)) {
                throw new IllegalArgumentException("A user needs a name other than " + ADMIN
                        + ", and a password. Check the user \"" + user + "\".");
            }
        });
    }

    public ClusterUsers withUser(String name, String password) {
        var more = new HashMap<>(passwords);
        more.put(name, password);
        return new ClusterUsers(more, acls);
    }

    public ClusterUsers withAcl(String acl) {
        return new ClusterUsers(
                passwords, Stream.concat(acls.stream(), Stream.of(acl)).toList());
    }

    public boolean isSecured() {
        return !passwords.isEmpty() || !acls.isEmpty();
    }

    public String passwordOf(String user) {
        var password = user.equals(ADMIN) ? ADMINS_PASSWORD : passwords.get(user);
        if (password == null) {
            throw new IllegalArgumentException(
                    "There is no user " + user + ". The users are " + new TreeSet<>(passwords.keySet()) + ".");
        }
        return password;
    }

    /** The value of {@code sasl.jaas.config} for a client. */
    public String jaasOf(String user) {
        return jaasOf(user, "");
    }

    /** The value of {@code sasl.jaas.config} for a listener, which names all users. */
    public String jaasOfListener() {
        return jaasOf(
                ADMIN,
                Stream.concat(Stream.of(ADMIN), passwords.keySet().stream())
                        .map(user -> " " + quoted("user_" + user) + "=" + quoted(passwordOf(user)))
                        .collect(Collectors.joining()));
    }

    private String jaasOf(String user, String moreOptions) {
        return "org.apache.kafka.common.security.plain.PlainLoginModule required username=" + quoted(user)
                + " password=" + quoted(passwordOf(user)) + moreOptions + ";";
    }

    private static String quoted(String text) {
        return '"'
                + text.replace("\\", "\\\\")
                        .replace("\"", "\\\"")
                        .replace("\n", "\\n")
                        .replace("\r", "\\r")
                + '"';
    }

    @Override
    public String toString() {
        return passwords.keySet() + " with " + acls;
    }
}
