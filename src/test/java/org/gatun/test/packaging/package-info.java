/** Tests of the Debian package, installed into a copy-on-write overlay of this machine's root file system. */
package org.gatun.test.packaging;
