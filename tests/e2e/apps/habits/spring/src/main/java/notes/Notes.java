package notes;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

@SpringBootApplication
@RestController
public class Notes {
    private final JdbcTemplate database;

    Notes(JdbcTemplate database) {
        this.database = database;
    }

    @GetMapping("/")
    String name() {
        return "spring";
    }

    @PostMapping("/notes")
    String add() {
        return database.queryForObject("insert into notes default values returning id", String.class);
    }

    public static void main(String[] arguments) {
        SpringApplication.run(Notes.class, arguments);
    }
}
