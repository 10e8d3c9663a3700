module org.example {
    requires io.spirula.rbd;
}
