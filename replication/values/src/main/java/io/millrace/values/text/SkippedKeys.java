package io.millrace.values.text;

/** Is notified of the keys of a JSON object that its named tuple has no element for. Owned by the thread of its decoder. */
public interface SkippedKeys {
    /** @param b has the key's value, which is well formed */
    void skipped(JsonText key, byte[] b, int from, int endExclusive);

    /** The one for the tuple in an element of this one. */
    SkippedKeys inside(String element);
}
