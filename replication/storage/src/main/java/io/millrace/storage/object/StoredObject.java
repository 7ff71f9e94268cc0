package io.millrace.storage.object;

/**
 * @param changedAtMs when it was written, by the clock of the store
 * @param version     changes with the content; empty in a store that has none
 */
public record StoredObject(String key, long sizeBytes, long changedAtMs, String version) {
    public StoredObject(String key, long sizeBytes, long changedAtMs) {
        this(key, sizeBytes, changedAtMs, "");
    }
}
