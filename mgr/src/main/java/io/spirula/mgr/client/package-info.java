/** Helpers for blocking librados calls, used by the manager modules and by tools. */
package io.spirula.mgr.client;
