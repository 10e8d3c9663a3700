/** Disk images (RBD) in pure Java. */
module io.spirula.rbd {
    requires transitive io.spirula.librados;
    requires org.slf4j;

    exports io.spirula.rbd;
}
