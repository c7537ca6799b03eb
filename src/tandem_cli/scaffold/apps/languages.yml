---
# Projects that releases can't build, with the shortest way for each. tables.py describes the fields; the first row that fits counts.
languages:
  - {name: Jekyll, manifest: _config.yml, site: true, way: "Run  bundle exec jekyll build  there, and name @FOLDER@/_site instead"}
  - {name: Hugo, manifest: hugo.*, site: true, way: "Run  hugo  there, and name @FOLDER@/public instead"}
  - name: Ruby on Rails
    manifest: bin/rails
    way: "Create a Dockerfile: cd @FOLDER@ && bundle add dockerfile-rails --optimistic --group development && bin/rails generate dockerfile"
  - name: Ruby
    manifest: Gemfile
    version: ['(?m)^(?:ruby[ -]\W*)?(\d+\.\d[\d.]*)', "3.4"]
    way: |
      Make sure that the Gemfile has puma, and that config.ru starts the application. Write a Dockerfile such as:
      FROM ruby:@VERSION@
      WORKDIR /app
      COPY . .
      RUN bundle install
      EXPOSE 9292
      CMD ["bundle", "exec", "puma", "-e", "production", "-p", "9292"]
  - name: PHP with Composer
    manifest: composer.json
    way: |
      Write a Dockerfile such as this, which publishes the folder `public`, or else all files:
      FROM php:8.4-apache
      COPY --from=composer:2 /usr/bin/composer /usr/bin/
      RUN apt-get update && apt-get install -y libpq-dev unzip npm && docker-php-ext-install pdo_pgsql && a2enmod rewrite
      WORKDIR /var/www
      COPY . .
      RUN COMPOSER_ALLOW_SUPERUSER=1 composer install --no-dev && rmdir html && ln -s $(ls -d public || echo .) html
      RUN if [ -f package.json ]; then npm install && npm run build --if-present; fi
      EXPOSE 80
  - {name: PHP, manifest: index.php, way: "Write a Dockerfile such as:\nFROM php:8.4-apache\nCOPY . /var/www/html\nEXPOSE 80"}
  - {name: Java with Maven, manifest: pom.xml, way: "Run  mvn package  there, and name the jar in @FOLDER@/target instead"}
  - {name: Java with Gradle, manifest: build.gradle*, way: "Run  ./gradlew build  there, and name the jar without -plain in @FOLDER@/build/libs instead"}
  - name: .NET
    manifest: "*.[cf]sproj"
    version: ['<TargetFramework>net(\d+\.\d)', "10.0"]
    way: |
      Write a Dockerfile such as:
      FROM mcr.microsoft.com/dotnet/sdk:@VERSION@ AS build
      COPY . /src
      RUN dotnet publish "/src/@MANIFEST@" -c Release -o /app
      FROM mcr.microsoft.com/dotnet/aspnet:@VERSION@
      WORKDIR /app
      COPY --from=build /app .
      ENV ASPNETCORE_URLS=http://+:8080
      EXPOSE 8080
      CMD ["dotnet", "@STEM@.dll"]
  - {name: Elixir with Phoenix, manifest: "lib/*_web.ex", way: "Create a Dockerfile: cd @FOLDER@ && mix deps.get && mix phx.gen.release --docker"}
  - name: Elixir
    manifest: mix.exs
    way: |
      Write a Dockerfile such as:
      FROM elixir:1.18
      ENV MIX_ENV=prod RELEASE_TMP=/tmp RELEASE_DISTRIBUTION=none
      WORKDIR /app
      COPY . .
      RUN mix local.hex --force && mix local.rebar --force && mix deps.get --only prod && mix release --path /release
      CMD exec $(ls /release/bin/* | head -n 1) start
  - {name: Rust, manifest: Cargo.toml, way: "Run  cargo build --release  there, on Linux, and name the program in @FOLDER@/target/release instead"}
  - {name: Go, manifest: go.mod, way: "Build it: GOOS=linux GOARCH=amd64 CGO_ENABLED=0 go build -C @FOLDER@ -o @GO_NAME@ @GO_MAIN@"}
  - {name: MkDocs, manifest: mkdocs.yml, site: true, way: "Run  mkdocs build  there, and name @FOLDER@/site instead"}
