package io.barnabas.broker.objectstore.s3;

/** The source of credentials has failed, which says nothing about the bucket's server. */
final class NoCredentialsException extends RuntimeException {
    private static final long serialVersionUID = 1;

    NoCredentialsException(RuntimeException cause) {
        super(cause.getMessage(), cause);
    }
}
