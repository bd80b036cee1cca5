package io.barnabas.broker.tool.command;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

import io.barnabas.broker.client.access.Acl;
import io.barnabas.broker.client.access.AclAdmin;
import io.barnabas.broker.client.access.AclWords;
import io.barnabas.broker.client.access.Permission;
import io.barnabas.broker.client.access.UserAdmin;
import io.barnabas.broker.client.security.Scram;
import io.barnabas.broker.text.Spelling;
import io.barnabas.broker.tool.security.LoginFiles;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import joptsimple.OptionParser;

/** {@code barnabas user}: the users that log in with SCRAM. */
final class UserCommands {
    private static final String MECHANISM = "mechanism";
    private static final String WITH_ACLS = "with-acls";
    private static final int MAX_NAME_CHARS = 255;
    /** After these errors nothing has changed. A login may fail when a request that took effect is repeated. */
    private static final Set<ErrorCode> REFUSALS = Set.of(
            ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
            ErrorCode.UNACCEPTABLE_CREDENTIAL,
            ErrorCode.UNSUPPORTED_SASL_MECHANISM,
            ErrorCode.UNSUPPORTED_VERSION);

    static final List<Command> ALL = List.of(
            UserList.LIST,
            new Command(
                    "user add",
                    "USER",
                    "Creates a user that authenticates with SCRAM. It has no permissions until \"barnabas acl allow\" grants some.",
                    parser -> {
                        passwordOptions(parser);
                        parser.accepts(MECHANISM, "SCRAM-SHA-256 or SCRAM-SHA-512; both if not given")
                                .withRequiredArg()
                                .describedAs("NAME");
                    },
                    UserCommands::add),
            new Command(
                    "user password",
                    "USER",
                    "Changes the password of a user. Its open connections go on.",
                    UserCommands::passwordOptions,
                    UserCommands::password),
            new Command(
                    "user remove",
                    "USER",
                    "Removes the password of a user. Its open connections go on, with the permissions that it still has.",
                    parser -> parser.accepts(WITH_ACLS, "also removes its ACLs"),
                    UserCommands::remove));

    private UserCommands() {}

    private static void passwordOptions(OptionParser parser) {
        NewPassword.declare(parser);
        UserFiles.declare(parser);
    }

    private static String name(Call call) {
        var word = call.words().get(0);
        return word.startsWith(AclWords.USER_TYPE) ? word.substring(AclWords.USER_TYPE.length()) : word;
    }

    private static void add(Call call) throws IOException {
        var user = name(call);
        // Kafka's SCRAM takes only ASCII names, and "*" is everybody in an ACL.
        if (!user.matches("[!-~]([ -~]*[!-~])?") || user.length() > MAX_NAME_CHARS || user.equals(Acl.WILDCARD)) {
            throw new IllegalArgumentException("USER needs 1 to " + MAX_NAME_CHARS
                    + " printable ASCII characters, without a blank at either end, and cannot be *.");
        }
        var mechanisms = call.value(MECHANISM)
                .map(name -> List.of(Scram.named(name.toUpperCase(Locale.ROOT))
                        .orElseThrow(() -> new IllegalArgumentException(
                                "--" + MECHANISM + " must be SCRAM-SHA-256 or SCRAM-SHA-512, not " + name + "."))))
                .orElse(List.of(Scram.values()));
        if (!new UserAdmin(call.client()).mechanisms(user).isEmpty()) {
            throw new ApiException(
                    ErrorCode.DUPLICATE_RESOURCE,
                    "The user " + user + " exists already. \"barnabas user password\" changes its password.");
        }
        setPassword(call, user, mechanisms, "Created the user " + user + ".");
    }

    private static void password(Call call) throws IOException {
        var user = name(call);
        setPassword(call, user, existing(call, user), "Changed the password of " + user + ".");
        if (!UserFiles.areWanted(call) && LoginFiles.userOf(call.clientFile()).equals(Optional.of(user))) {
            call.streams().err().println("Your client file still has the old password.");
        }
    }

    /** The mechanisms of a user, the strongest last. */
    private static List<Scram> existing(Call call, String user) {
        var admin = new UserAdmin(call.client());
        var mechanisms = admin.mechanisms(user).keySet();
        if (mechanisms.isEmpty()) {
            throw new ApiException(
                    ErrorCode.RESOURCE_NOT_FOUND,
                    "There is no user " + user + "."
                            + Spelling.suggestion(user, admin.all().keySet()));
        }
        return mechanisms.stream().sorted().toList();
    }

    private static void setPassword(Call call, String user, List<Scram> mechanisms, String done) throws IOException {
        var admin = new UserAdmin(call.client());
        var iterations = admin.mechanisms(user);
        var password = NewPassword.of(call, UserFiles.areWanted(call));
        boolean isPrinted = password.isGenerated() && !UserFiles.areWanted(call);
        try (var files = new UserFiles()) {
            files.draft(call, user, password.text(), mechanisms);
            boolean hasChanged = false;
            List<String> written;
            try {
                for (var mechanism : mechanisms) {
                    admin.alter(new UserAdmin.Changes(user)
                            .set(mechanism, password.text(), iterations.getOrDefault(mechanism, Scram.MIN_ITERATIONS)));
                    hasChanged = true;
                }
                written = files.publish();
            } catch (ApiException | IOException e) {
                if (hasChanged || !(e instanceof ApiException failure && REFUSALS.contains(failure.error()))) {
                    call.streams()
                            .err()
                            .println("The new password of " + user
                                    + " may have taken effect, for some or all mechanisms."
                                    + (isPrinted ? " It is:" : ""));
                    files.keep().forEach(call.streams().err()::println);
                    if (isPrinted) {
                        call.out().println(password.text());
                    }
                }
                throw e;
            }
            if (isPrinted) {
                // The password is alone on the standard output, for a pipe or a variable.
                call.streams().err().println(done + " The password is:");
                call.out().println(password.text());
            } else {
                call.out().println(done);
                written.forEach(file -> call.out().println("Wrote " + file + ", which only you can read."));
            }
        }
    }

    private static void remove(Call call) throws IOException {
        var user = name(call);
        if (LoginFiles.userOf(call.clientFile()).equals(Optional.of(user))) {
            throw new IOException("You are logged in as " + user + ". Use the client file of another administrator.");
        }
        for (var mechanism : existing(call, user)) {
            new UserAdmin(call.client()).alter(new UserAdmin.Changes(user).delete(mechanism));
        }
        call.out().println("Removed the user " + user + ".");
        try {
            removeOrCountAcls(call, Acl.allOf(AclWords.USER_TYPE + user));
        } catch (ApiException e) {
            if (e.error() != ErrorCode.SECURITY_DISABLED) {
                throw e;
            }
        }
    }

    private static void removeOrCountAcls(Call call, Acl filter) {
        var admin = new AclAdmin(call.client());
        if (call.has(WITH_ACLS)) {
            admin.delete(List.of(filter)).forEach(acl -> call.out().println("Removed: " + AclWords.line(acl)));
        } else if (admin.list(filter).stream().anyMatch(acl -> acl.permission() == Permission.ALLOW)) {
            call.out().flush();
            call.streams()
                    .err()
                    .println("Its ACLs remain, and would apply to a new user with this name."
                            + " \"barnabas acl list\" shows them.");
        }
    }
}
