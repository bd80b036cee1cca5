package io.barnabas.broker.tool.script;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

import io.barnabas.broker.client.access.AclAdmin;
import io.barnabas.broker.text.TerminalEscapes;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.acl.AclBinding;
import io.barnabas.protocol.acl.ResourcePattern;
import joptsimple.OptionParser;

import static java.nio.charset.StandardCharsets.UTF_8;

/** {@code kafka-acls.sh}. Kafka prints resources and ACLs in an order that changes from run to run; here they are sorted. */
final class KafkaAcls implements Script {
    private static final String FAILED = "Error while executing ACL command: ";

    @Override
    public void declare(OptionParser parser) {
        ScriptCall.declareServer(parser);
        ScriptCall.declareController(parser);
        AclOptions.declare(parser);
        parser.accepts("force", "removes without asking");
    }

    @Override
    public int run(ScriptCall call) throws IOException {
        try {
            var options = new AclOptions(call);
            var admin = new AclAdmin(call.client());
            if (call.has("add")) {
                add(options, admin, call.out());
            } else if (call.has("remove")) {
                remove(options, admin, call);
            } else {
                list(options, admin, call.out());
            }
            return 0;
        } catch (ApiException e) {
            call.out().println(FAILED + JavaErrors.describe(e));
            call.explain(e.error());
        } catch (IllegalArgumentException | IOException e) {
            call.out().println(FAILED + e.getMessage());
        }
        return 1;
    }

    private static void add(AclOptions options, AclAdmin admin, PrintStream out) {
        options.toAdd().forEach((resource, acls) -> {
            var existing = Set.copyOf(admin.list(AclBinding.allOn(resource)));
            List<AclBinding> missing = new ArrayList<>();
            for (var acl : acls) {
                if (existing.contains(acl)) {
                    out.println("Acl (pattern=" + text(resource) + ", entry=" + entry(acl) + ") already exists.");
                } else {
                    missing.add(acl);
                }
            }
            if (!missing.isEmpty()) {
                out.println("Adding ACLs for resource `" + text(resource) + "`: \n " + entries(missing));
                admin.create(missing);
            }
        });
    }

    private static void remove(AclOptions options, AclAdmin admin, ScriptCall call) throws IOException {
        var answers = new BufferedReader(new InputStreamReader(call.streams().in(), UTF_8));
        for (var named : options.byResource().entrySet()) {
            var acls = named.getValue();
            var filter = "resource filter `" + text(named.getKey()) + "`";
            var action = acls.isEmpty()
                    ? "delete all ACLs for " + filter
                    : "remove ACLs: \n " + entries(acls) + " from " + filter;
            if (call.has("force") || isConfirmed(action, call.out(), answers)) {
                admin.delete(acls.isEmpty() ? List.of(AclBinding.allOn(named.getKey())) : acls);
            }
        }
    }

    private static boolean isConfirmed(String action, PrintStream out, BufferedReader answers) throws IOException {
        out.println("Are you sure you want to " + action + "? (y/n)");
        out.flush();
        var answer = answers.readLine();
        if (answer == null) {
            throw new IOException("The input has no answer. --force removes ACLs without asking.");
        }
        return answer.equalsIgnoreCase("y");
    }

    private static void list(AclOptions options, AclAdmin admin, PrintStream out) {
        var principals = options.principals("principal");
        var resources = options.resources();
        var acls = new TreeSet<>(AclBinding.ORDER);
        for (var resource : resources.isEmpty() ? Set.of(ResourcePattern.ANY) : resources) {
            acls.addAll(admin.list(AclBinding.allOn(resource)));
        }
        if (principals.isEmpty()) {
            print(acls, out);
        }
        for (var principal : principals) {
            out.println("ACLs for principal `" + TerminalEscapes.name(principal) + "`");
            print(acls.stream().filter(acl -> acl.principal().equals(principal)).toList(), out);
        }
    }

    private static void print(Collection<AclBinding> acls, PrintStream out) {
        acls.stream()
                .collect(Collectors.groupingBy(
                        AclBinding::resource, () -> new TreeMap<>(ResourcePattern.ORDER), Collectors.toList()))
                .forEach((resource, ofResource) ->
                        out.println("Current ACLs for resource `" + text(resource) + "`:\n" + entries(ofResource)));
    }

    private static String text(ResourcePattern resource) {
        return "ResourcePattern(resourceType=" + resource.type() + ", name=" + TerminalEscapes.name(resource.name())
                + ", patternType=" + resource.patternType() + ")";
    }

    private static String entries(Collection<AclBinding> acls) {
        return acls.stream().map(acl -> "\t" + entry(acl) + "\n").collect(Collectors.joining());
    }

    private static String entry(AclBinding acl) {
        return TerminalEscapes.name("(principal=" + acl.principal() + ", host=" + acl.host() + ", operation="
                + acl.operation() + ", permissionType=" + acl.permission() + ")");
    }
}
