package io.barnabas.broker.client.security;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyStore;
import java.security.KeyStoreSpi;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.Date;
import java.util.Enumeration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.client.security.KeyStores.Identity;

/**
 * A read-only keystore of keys that are already decrypted. It keeps the aliases and the order of their file, because
 * Java's key managers choose by both. A JKS store would change the order, and a PKCS12 store would decrypt a key in
 * each handshake.
 */
final class OrderedKeyStore extends KeyStoreSpi {
    private final Map<String, Identity> byAlias = new LinkedHashMap<>();

    private OrderedKeyStore(List<Identity> identities) {
        identities.forEach(identity -> byAlias.put(identity.alias(), identity));
    }

    /** Any password opens its keys. */
    static KeyStore of(List<Identity> identities) throws GeneralSecurityException, IOException {
        var store = new KeyStore(new OrderedKeyStore(identities), null, "memory") {};
        store.load(null, null);
        return store;
    }

    @Override
    public Enumeration<String> engineAliases() {
        return Collections.enumeration(byAlias.keySet());
    }

    @Override
    public int engineSize() {
        return byAlias.size();
    }

    @Override
    public boolean engineContainsAlias(String alias) {
        return byAlias.containsKey(alias);
    }

    @Override
    public boolean engineIsKeyEntry(String alias) {
        return byAlias.containsKey(alias);
    }

    @Override
    public boolean engineIsCertificateEntry(String alias) {
        return false;
    }

    @Override
    public Key engineGetKey(String alias, char[] password) {
        return byAlias.containsKey(alias) ? byAlias.get(alias).key() : null;
    }

    @Override
    public Certificate[] engineGetCertificateChain(String alias) {
        return byAlias.containsKey(alias) ? byAlias.get(alias).chain().toArray(X509Certificate[]::new) : null;
    }

    @Override
    public Certificate engineGetCertificate(String alias) {
        return byAlias.containsKey(alias) ? byAlias.get(alias).certificate() : null;
    }

    @Override
    public void engineLoad(InputStream stream, char[] password) {
        // The constructor has filled it.
    }

    @Override
    public Date engineGetCreationDate(String alias) {
        return null;
    }

    @Override
    public String engineGetCertificateAlias(Certificate certificate) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void engineSetKeyEntry(String alias, Key key, char[] password, Certificate[] chain) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void engineSetKeyEntry(String alias, byte[] key, Certificate[] chain) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void engineSetCertificateEntry(String alias, Certificate certificate) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void engineDeleteEntry(String alias) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void engineStore(OutputStream stream, char[] password) {
        throw new UnsupportedOperationException();
    }
}
