package io.barnabas.broker.security.users;

import io.barnabas.broker.client.security.ScramAlgorithm;
import io.barnabas.protocol.metadata.UserScramCredentialRecord;

/** Creates the records of SCRAM credentials. They hold two derived keys, and neither the password nor the salted one. */
public final class ScramRecords {
    private ScramRecords() {}

    /** A credential with a new salt and the usual number of iterations. */
    public static UserScramCredentialRecord of(ScramAlgorithm scram, String user, String password) {
        var salt = ScramAlgorithm.newSalt();
        return of(
                scram,
                user,
                salt,
                ScramAlgorithm.MIN_ITERATIONS,
                scram.saltedPassword(password, salt, ScramAlgorithm.MIN_ITERATIONS));
    }

    public static UserScramCredentialRecord of(
            ScramAlgorithm scram, String user, byte[] salt, int iterations, byte[] saltedPassword) {
        return new UserScramCredentialRecord()
                .name(user)
                .mechanism(scram.type())
                .salt(salt)
                .iterations(iterations)
                .storedKey(scram.storedKey(saltedPassword))
                .serverKey(scram.serverKey(saltedPassword));
    }
}
