package io.millrace.folders.file;

/** A position in a file of the folder. Lines and columns count from 1. */
public record Place(String path, int line, int column) {
    /** For what concerns no statement that the files have. */
    public static final Place OF_FOLDER = new Place("millrace.yaml", 1, 1);

    @Override
    public String toString() {
        return path + ":" + line + ":" + column;
    }
}
