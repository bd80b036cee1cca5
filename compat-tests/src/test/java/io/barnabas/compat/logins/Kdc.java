package io.barnabas.compat.logins;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.logging.Level;
import java.util.logging.Logger;

import io.barnabas.broker.client.security.JaasLookup;
import io.barnabas.harness.FreePorts;
import org.apache.kerby.KOptions;
import org.apache.kerby.kerberos.kerb.KrbException;
import org.apache.kerby.kerberos.kerb.client.KrbKdcOption;
import org.apache.kerby.kerberos.kerb.client.KrbOption;
import org.apache.kerby.kerberos.kerb.server.SimpleKdcServer;

/** A Kerberos KDC (Apache Kerby) on loopback. Until it is closed, this JVM uses its krb5.conf. */
final class Kdc implements AutoCloseable {
    static final String REALM = "EXAMPLE.COM";

    /** The host in the broker's principal. Java clients get it by a reverse lookup of 127.0.0.1. */
    static final String HOST = InetAddress.getLoopbackAddress().getCanonicalHostName();

    static final String BROKER = "kafka/" + HOST;

    private static final String CONFIG_PROPERTY = "java.security.krb5.conf";

    /** A strong reference. Without it, the logger could be collected and lose its level. */
    private static final Logger KERBY = Logger.getLogger("org.apache.kerby");

    private final Path folder;
    private final int port = FreePorts.take(1).get(0);
    private final SimpleKdcServer server = new SimpleKdcServer();

    /** Starts the KDC, and creates alice, {@link #BROKER} and the given principals, each with a keytab. */
    Kdc(Path folder, String... principals) throws IOException, KrbException {
        this.folder = Files.createDirectories(folder);
        KERBY.setLevel(Level.SEVERE);
        server.setWorkDir(Files.createDirectory(folder.resolve("kerby")).toFile());
        server.setKdcRealm(REALM);
        server.setKdcHost("127.0.0.1");
        server.setAllowUdp(false);
        server.setKdcTcpPort(port);
        server.init();
        server.start();
        add("alice");
        add(BROKER);
        for (var principal : principals) {
            add(principal);
        }
        comeBack();
        System.setProperty(CONFIG_PROPERTY, config().toString());
    }

    private void add(String principal) throws KrbException {
        server.createPrincipal(principal);
        server.exportPrincipal(principal, keytab(principal).toFile());
    }

    Path config() {
        return folder.resolve("krb5.conf");
    }

    String jvmOption() {
        return "-D" + CONFIG_PROPERTY + "=" + config();
    }

    Path keytab(String principal) {
        return folder.resolve(principal.replace('/', '-') + ".keytab");
    }

    /** The JAAS settings with which this principal logs in or accepts logins. */
    String jaas(String principal) {
        return JaasLookup.KERBEROS_MODULE + " required useKeyTab=true storeKey=true refreshKrb5Config=true keyTab=\""
                + keytab(principal) + "\" principal=\"" + principal + "@" + REALM + "\";";
    }

    /** Writes a renewable ticket-granting ticket to a ticket cache, as {@code kinit -r} does. */
    void fillCache(String principal, Path cache) throws KrbException {
        var client = server.getKrbClient();
        var options = new KOptions();
        options.add(KrbOption.CLIENT_PRINCIPAL, principal);
        options.add(KrbOption.USE_KEYTAB, true);
        options.add(KrbOption.KEYTAB_FILE, keytab(principal).toFile());
        options.add(KrbKdcOption.RENEWABLE, true);
        client.storeTicket(client.requestTgt(options), cache.toFile());
    }

    /** Simulates an outage until {@link #comeBack}: the KDC keeps running, but krb5.conf names a closed port. */
    void goAway() throws IOException {
        writeConfig(FreePorts.take(1).get(0));
    }

    void comeBack() throws IOException {
        writeConfig(port);
    }

    private void writeConfig(int kdcPort) throws IOException {
        // Replaced atomically, because a ticket renewal may read the file at any moment.
        var next = Files.writeString(folder.resolve("krb5.next"), """
                [libdefaults]
                default_realm = %1$s
                udp_preference_limit = 1
                dns_lookup_kdc = false
                dns_lookup_realm = false
                dns_uri_lookup = false
                dns_canonicalize_hostname = false
                qualify_shortname = ""
                rdns = false
                [realms]
                %1$s = {
                  kdc = 127.0.0.1:%2$d
                }
                """.formatted(REALM, kdcPort));
        Files.move(next, config(), StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void close() throws KrbException {
        server.stop();
        System.clearProperty(CONFIG_PROPERTY);
    }
}
