/** {@code millrace pull}, {@code plan} and {@code apply}. They read and write the files of a folder, and the node does all the planning. */
@NullMarked
package io.millrace.client.folder;

import org.jspecify.annotations.NullMarked;
