/** An application that keeps notes in a Ceph cluster. */
package org.example.notes;
