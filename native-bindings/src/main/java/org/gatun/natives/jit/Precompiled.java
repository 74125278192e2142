package org.gatun.natives.jit;

/**
 * Lets the daemon choose when C2 compiles the message path. The build of the image adds this interface to all classes of
 * the engine, the IPC and the bindings ({@code ImageJars}), so no source file implements it.
 *
 * <p>The AOT cache records the classes that each compilation of the training run has examined. The JVM repeats a
 * compilation as soon as all of those are initialized, whether or not the method has ever run. C2 examines the
 * interfaces of every type that a method uses, and C1 does not. An interface without default methods is not
 * initialized with its implementations (JLS 12.4.1). So C1 compiles the message path during startup, and C2 only when
 * the daemon initializes this interface.
 *
 * <p>Do not add members: a default method would start C2 during startup.
 */
public interface Precompiled {}
