package io.barnabas.broker.client.security;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

import javax.security.auth.RefreshFailedException;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosTicket;
import javax.security.auth.login.LoginException;

import com.sun.security.auth.module.Krb5LoginModule;
import io.barnabas.broker.text.TerminalEscapes;

/** Gets a ticket-granting ticket with a keytab or from a ticket cache, and a later one each time it is asked again. */
final class KerberosTickets implements CredentialRenewal.Source<Subject> {
    private static final long LEAST_RENEWAL_MS = 1000;

    private final Map<String, String> options;
    private final boolean usesCache;
    private final boolean usesKeytab;
    private final RenewalWindow window;
    private final long minPeriodMs;

    /** Null before the first login. */
    private Ticket latest;

    /** The subject also collects the tickets for brokers. */
    private record Ticket(Subject subject, KerberosTicket granting) {
        long startMs() {
            return granting.getStartTime().toInstant().toEpochMilli();
        }

        long endMs() {
            // The JDK destroys a ticket that it finds expired.
            var end = granting.getEndTime();
            return end == null ? 0 : end.toInstant().toEpochMilli();
        }
    }

    KerberosTickets(SecuritySettings settings, JaasEntry jaas) {
        usesCache = KerberosSupport.isOn(jaas, "useTicketCache");
        usesKeytab = KerberosSupport.isOn(jaas, "useKeyTab");
        if (!usesCache && !usesKeytab) {
            throw new SettingsException("GSSAPI needs the JAAS option useKeyTab=true or useTicketCache=true.");
        }
        if (!usesCache) {
            KerberosSupport.withKeytab(jaas);
        }
        options = new HashMap<>(jaas.options());
        options.putAll(Map.of("doNotPrompt", "true", "isInitiator", "true", "storeKey", "false"));
        window = RenewalWindow.of(
                settings, "sasl.kerberos.ticket.renew.window.factor", "sasl.kerberos.ticket.renew.jitter");
        minPeriodMs = settings.number("sasl.kerberos.min.time.before.relogin", 60_000);
    }

    @Override
    public CredentialRenewal.Lease<Subject> fetch() throws IOException {
        latest = latest != null && usesCache ? afterCached(latest) : logIn(options);
        long now = System.currentTimeMillis();
        long start = latest.startMs();
        long end = latest.endMs();
        long renewInMs = start + window.pointIn(end - start) - now;
        if (renewInMs <= 0 || now + minPeriodMs < end) {
            renewInMs = Math.max(renewInMs, minPeriodMs);
        }
        return new CredentialRenewal.Lease<>(latest.subject(), Math.max(LEAST_RENEWAL_MS, renewInMs), end);
    }

    /** The cache has a later ticket only if somebody has run kinit. Else the KDC is asked, with no other program. */
    private Ticket afterCached(Ticket held) throws IOException {
        boolean isValid = held.endMs() > System.currentTimeMillis();
        try {
            var cached = logIn(options);
            if (cached.endMs() > held.endMs()) {
                return cached;
            }
        } catch (IOException e) {
            if (!isValid) {
                throw e;
            }
        }
        if (usesKeytab) {
            var withoutCache = new HashMap<>(options);
            withoutCache.keySet().removeIf(name -> name.matches("useTicketCache|ticketCache|renewTGT"));
            return logIn(withoutCache);
        }
        try {
            held.granting().refresh();
            return held;
        } catch (RefreshFailedException e) {
            throw new IOException("The cached Kerberos ticket cannot be renewed (" + reason(e) + "). Run kinit.", e);
        }
    }

    /** Each login gets a new subject, so that a failure leaves the old ticket in use. */
    private Ticket logIn(Map<String, String> with) throws IOException {
        var subject = new Subject();
        var module = new Krb5LoginModule();
        try {
            module.initialize(subject, null, new HashMap<String, Object>(), with);
            module.login();
            module.commit();
        } catch (LoginException | IllegalArgumentException e) {
            var reason = reason(e);
            // The JDK would ask for a name and a password next.
            if (reason.startsWith("Unable to obtain")) {
                reason = usesCache ? "the ticket cache has no valid ticket: run kinit" : "the keytab has no usable key";
            }
            throw new IOException("The login at the Kerberos KDC failed (" + reason + ").", e);
        }
        var granting = subject.getPrivateCredentials(KerberosTicket.class).stream()
                .findFirst()
                .orElseThrow(() -> new IOException("The login at the Kerberos KDC gave no ticket."));
        if (latest != null && latest.subject().getPrincipals().equals(subject.getPrincipals())) {
            // Known brokers stay within reach if the KDC goes away before the next connection.
            latest.subject().getPrivateCredentials(KerberosTicket.class).stream()
                    .filter(KerberosTickets::isValidForBroker)
                    .forEach(subject.getPrivateCredentials()::add);
        }
        return new Ticket(subject, granting);
    }

    private static boolean isValidForBroker(KerberosTicket ticket) {
        return ticket.isCurrent() && !String.valueOf(ticket.getServer()).startsWith("krbtgt/");
    }

    private static String reason(Exception failure) {
        return TerminalEscapes.name(KerberosSupport.reasonOf(failure));
    }
}
