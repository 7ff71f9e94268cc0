package io.millrace.storage.table;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** An immutable list of visible parts, holding one reference to each while it is itself referred to. */
final class PartSet {

    private final List<VisiblePart> parts;
    private final AtomicInteger references = new AtomicInteger(1);

    /** The caller must hold references to all parts. */
    PartSet(Collection<VisiblePart> parts) {
        this.parts = List.copyOf(parts);
        for (VisiblePart part : this.parts) {
            if (!part.stored().tryRetain()) {
                throw new IllegalStateException("part " + part.name() + " is gone already");
            }
        }
    }

    List<VisiblePart> parts() {
        return parts;
    }

    /** The caller must hold a reference. */
    void retain() {
        references.incrementAndGet();
    }

    void release() {
        if (references.decrementAndGet() == 0) {
            parts.forEach(part -> part.stored().release());
        }
    }
}
