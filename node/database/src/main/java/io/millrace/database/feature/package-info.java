/**
 * How a module above this one adds to a node. A {@link Feature} gets a {@link FeatureContext} and fills a {@link FeatureRegistry}. A node
 * runs without any of them: it then refuses their statements and engines with SUPPORT_IS_DISABLED.
 */
@NullMarked
package io.millrace.database.feature;

import org.jspecify.annotations.NullMarked;
