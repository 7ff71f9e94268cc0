package io.millrace.catalog.access.credential;

/** What an offered password is compared with. Equal ones match the same passwords. */
public sealed interface Secret permits Password, PasswordHash {
    boolean matches(String offered);

    /** Whether comparing takes long on purpose. */
    boolean isSlow();
}
