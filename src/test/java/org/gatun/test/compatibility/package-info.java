/** Guards the public Java API against unintended changes, and tests the upgrade from the frozen release. */
package org.gatun.test.compatibility;
