<?php
if ($_SERVER["REQUEST_METHOD"] == "POST") {
    // As in the settings of many programs: no TLS.
    $address = "pgsql:host=" . getenv("DB_HOST") . ";port=" . getenv("DB_PORT") . ";dbname=" . getenv("DB_DATABASE");
    $database = new PDO("$address;sslmode=disable", getenv("DB_USERNAME"), getenv("DB_PASSWORD"));
    $database->exec("create table if not exists notes (id serial)");
    echo $database->query("insert into notes default values returning id")->fetchColumn();
} elseif ($_SERVER["REQUEST_URI"] == "/about") {
    file_put_contents("/var/www/storage/framework/views/page", "compiled");
    echo json_encode([
        "instance" => getenv("INSTANCE"),
        "user" => posix_getpwuid(posix_getuid())["name"],
        "is_root" => posix_getuid() == 0,
        "view" => file_get_contents("/var/www/storage/framework/views/page"),
        "added" => file_get_contents("/etc/fpm/added.php") == file_get_contents(__FILE__),
    ]);
} else {
    echo "fpm";
}
