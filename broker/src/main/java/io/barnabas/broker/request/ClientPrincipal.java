package io.barnabas.broker.request;

/**
 * Who a client is.
 *
 * @param text the type and the name, as ACLs have them: {@code User:alice}. A principal builder may choose any type
 * @param built null unless a principal builder has made it
 */
public record ClientPrincipal(String text, Proof proof, BuiltPrincipal built) {
    private static final String USER = "User:";

    /** A client that has neither logged in nor shown a certificate. */
    public static final ClientPrincipal ANONYMOUS = user("ANONYMOUS", Proof.NONE);

    /** How a client has shown who it is. */
    public enum Proof {
        NONE,
        /** A certificate, a password, or a token or ticket of an identity provider. */
        CREDENTIALS,
        DELEGATION_TOKEN
    }

    public ClientPrincipal(String text, Proof proof) {
        this(text, proof, null);
    }

    public static ClientPrincipal user(String name, Proof proof) {
        return new ClientPrincipal(USER + name, proof);
    }

    public String type() {
        return text.substring(0, text.indexOf(':'));
    }

    /** The name without its type. Quotas use it. */
    public String name() {
        return nameOf(text);
    }

    /** The name in a text such as {@code User:alice}. */
    public static String nameOf(String text) {
        return text.substring(text.indexOf(':') + 1);
    }

    @Override
    public String toString() {
        return text;
    }
}
