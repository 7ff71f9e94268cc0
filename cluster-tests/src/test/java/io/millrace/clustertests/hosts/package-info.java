/**
 * Three hosts on one machine, each with a node, a ZooKeeper server and a broker. A host has a network namespace, a file system and a clock of
 * its own, so the faults are those of the kernel: dropped and late packets, a frozen and a full file system.
 *
 * <p>Each namespace is held by a process that ends when the test does. The links, mounts and loop devices go with it.
 */
@NullMarked
package io.millrace.clustertests.hosts;

import org.jspecify.annotations.NullMarked;
