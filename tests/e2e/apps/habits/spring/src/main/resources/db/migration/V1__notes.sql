create table notes (id serial);
