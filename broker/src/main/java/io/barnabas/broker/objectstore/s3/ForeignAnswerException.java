package io.barnabas.broker.objectstore.s3;

import java.io.IOException;

/** A server has reported success, but not as S3 does. A web server may answer 200 to anything. */
final class ForeignAnswerException extends IOException {
    private static final long serialVersionUID = 1;

    ForeignAnswerException(String reason) {
        super(reason);
    }
}
