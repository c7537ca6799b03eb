---
# The files in which a project tells other platforms how it runs. By meaning, a regular expression for their keys;
# its group is the name of the process or variable. `harmless` keys lose no data, expose nothing and start no process.
# A key without a meaning becomes a TODO.
files:
  Procfile: {web: web, release: release, harmless: console|rake, process: '([\w-]+)'}
  Aptfile: {packages: '[a-z0-9][a-z0-9+.-]+'}
  Staticfile: {root: root, harmless: index_fallback}
  app.json:
    {release: 'scripts.dokku.(?:pre|post)deploy', timer: '(cron).\d+.command', value: 'env.(\w+)(?:\.value)?', generated: 'env.(\w+).generator',
     harmless: 'name|description|keywords|website|repository|logo|image|stack|success_url|(env|expo|formation|environments|healthchecks)\b.*'}
  heroku.yml: {web: run.web, release: release.command, process: 'run.(\w+)(?:.command)?', harmless: 'build.docker.web|setup.addons.*|.*\.image'}
  fly.toml:
    {web: 'processes.(?:app|web)', release: deploy.release_command, process: 'processes.([\w-]+)', value: 'env.(\w+)', volume: 'mounts(?:.\d+)?.destination',
     health: '(?:http_service.checks|services.0.http_checks).0.path',
     harmless: 'app|primary_region|kill_\w+|swap_size_mb|console_command|build|processes|env|deploy.strategy|(mounts|vm|http_service|services.0|statics)\b.*'}
  railway.json: &railway
    {web: deploy.startCommand, release: deploy.preDeployCommand, build: build.buildCommand, health: deploy.healthcheckPath,
     harmless: 'build.(builder|watchPatterns)|deploy.(restartPolicy\w+|healthcheckTimeout|numReplicas|runtime)'}
  railway.toml: *railway
  railpack.json: {web: deploy.startCommand, packages: deploy.aptPackages, harmless: provider}
  nixpacks.toml: {web: start.cmd, build: 'phases.(?:build|install).cmds', packages: phases.setup.aptPkgs, value: 'variables.(\w+)', harmless: providers}
  render.yaml:
    {web: services.0.startCommand, release: services.0.preDeployCommand, build: services.0.buildCommand, health: services.0.healthCheckPath,
     volume: services.0.disk.mountPath, value: 'services.0.envVars.(\w+).value', generated: 'services.0.envVars.(\w+).generateValue',
     harmless: 'databases.*|services.0.(type|name|env|runtime|plan|region|branch|repo|autoDeploy|disk.*|envVars.*)'}
  netlify.toml: {build: build.command, harmless: 'build.publish|build.environment.NODE_VERSION|dev\..*'}
  vercel.json: {build: '(?:build|install)Command', harmless: 'version|framework|cleanUrls|regions|git.*'}
  config/deploy.yml:
    {value: 'env.clear.(\w+)', process: 'servers.(?!web)(\w+).cmd',
     harmless: 'service|image|volumes|asset_path|env.secret|servers.(web.*|\w+.hosts)|(proxy|registry|builder|aliases|ssh)\..*'}
# These are named as a whole.
unread: [.ebextensions, .htaccess, .htpasswd, .platform.app.yaml, Caddyfile, Procfile.prod*, Staticfile.auth, _headers, _redirects, app.yaml,
         bin/post_compile, config/schedule.rb, crontab, ecosystem.config.*, gunicorn.conf.py, netlify/functions, nginx.conf, public/_headers,
         public/_redirects, serverless.y*ml, static.json, supervisord.conf, wrangler.*, "*.service", "*.timer"]
