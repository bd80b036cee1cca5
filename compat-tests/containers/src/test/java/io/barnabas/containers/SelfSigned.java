package io.barnabas.containers;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** An EC key, and a certificate that it has signed itself. */
record SelfSigned(Key key, Certificate certificate) {
    /** Creates them with keytool, for alternative names such as {@code dns:kafka,ip:127.0.0.1}. */
    static SelfSigned create(Path dir, String names) throws IOException, GeneralSecurityException {
        var file = dir.resolve("tls.p12");
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(), "-keystore", file.toString()));
        command.addAll(
                List.of(("-genkeypair -alias tls -keyalg EC -dname CN=barnabas -storepass password -ext san=" + names)
                        .split(" ", -1)));
        Ended.run(command).output();
        var password = "password".toCharArray();
        var store = KeyStore.getInstance(file.toFile(), password);
        return new SelfSigned(store.getKey("tls", password), store.getCertificate("tls"));
    }

    String keyPem() {
        return pem("PRIVATE KEY", key.getEncoded());
    }

    String certificatePem() throws GeneralSecurityException {
        return pem("CERTIFICATE", certificate.getEncoded());
    }

    private static String pem(String label, byte[] content) {
        return "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(content) + "\n-----END "
                + label + "-----\n";
    }
}
