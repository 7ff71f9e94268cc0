package io.millrace.database.file;

import java.util.List;

/** The files of one scan. They can be read until this is closed. Owned by one thread. */
public interface FileSet extends AutoCloseable {
    List<DataFile> files();

    /**
     * Announces which files will be opened, so that they can be prefetched.
     *
     * @param isColumnar whether only parts of each file will be read
     */
    default void expect(List<DataFile> inOrder, boolean isColumnar) {}

    @Override
    default void close() {}

    static FileSet of(List<DataFile> files) {
        return () -> files;
    }
}
