package io.millrace.coordination.oncluster;

import java.util.Collection;

/** ON CLUSTER statements are numbered by the version of one znode. Code that writes them into a new tree must raise it. */
public final class QueueNumbers {
    public static final String COUNTER = QueueEntry.HEAD;

    private QueueNumbers() {}

    /** The version that {@link #COUNTER} needs in a tree with these znodes. */
    public static int versionFor(Collection<String> paths) {
        String prefix = QueueEntry.LOG + "/";
        return paths.stream()
                .filter(path -> path.startsWith(prefix) && path.indexOf('/', prefix.length()) < 0)
                .mapToInt(path -> Integer.parseInt(path.substring(prefix.length())))
                .max()
                .orElse(0);
    }
}
