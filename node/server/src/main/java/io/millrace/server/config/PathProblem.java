package io.millrace.server.config;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/** Why a file or directory of the configuration cannot be used, in plain words. */
public final class PathProblem {
    private PathProblem() {}

    /** Part of a sentence. */
    public static String of(IOException failure) {
        return switch (failure) {
            case AccessDeniedException e -> "user " + System.getProperty("user.name") + " has no permission to access "
                    + e.getFile();
            case FileAlreadyExistsException e -> e.getFile() + " is a file, not a directory";
            case NotDirectoryException e -> e.getFile() + " is no directory";
            case NoSuchFileException e -> e.getFile() + " does not exist and cannot be created";
            case FileSystemException e when e.getReason() != null -> e.getFile() + ": " + e.getReason();
            default -> String.valueOf(failure.getMessage());
        };
    }
}
