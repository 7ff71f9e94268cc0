package io.millrace.coordination.tls;

/** A text is not the certificate or key that it should be. The message continues a sentence that names its setting or file. */
public final class PemException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    PemException(String message) {
        super(message);
    }
}
