package io.barnabas.broker.clientmetrics;

import java.io.IOException;

/** The metrics of one push exceed a limit once they are unpacked. */
final class TooLargeException extends IOException {
    private static final long serialVersionUID = 1;
}
