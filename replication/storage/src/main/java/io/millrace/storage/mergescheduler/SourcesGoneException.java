package io.millrace.storage.mergescheduler;

/** Another merge or a drop took a source first. */
public final class SourcesGoneException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public SourcesGoneException() {
        super("a source part was merged or dropped in the meantime");
    }
}
